# Adds a gateway to the cluster of compose.yaml. In a container it does not listen on loopback, so it needs a certificate:
#
#   openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost,DNS:gateway \
#     -keyout data/containers/tls.key -out data/containers/tls.crt
#   docker compose -f deploy/compose.yaml -f deploy/compose-gateway.yaml up -d
#   curl --cacert data/containers/tls.crt https://localhost:8400/ready
#
# The token is in data/containers/gateway.token.
services:
  gateway:
    image: localhost/seats:1.0
    pull_policy: never
    user: ${OWNER:-1000:1000}
    volumes:
      - ../data/containers:/data
    entrypoint: [java, -Xmx256m, -jar, /app/seats.jar, gateway, /data]
    command:
      - --http
      - "0.0.0.0:8400"
      - --tls-cert
      - /data/tls.crt
      - --tls-key
      - /data/tls.key
      - --name
      - gateway
    ports: ["127.0.0.1:8400:8400"]
    restart: on-failure
    # A stop takes up to 5 s for --drain, 20 s for pooled connections, and 20 s for the last calls.
    stop_grace_period: 60s
