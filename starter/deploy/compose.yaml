# Four replicas in containers on one machine, to try things out. They share one folder with all keys.
# Build the image as the Containerfile says. Then, from the project's folder:
#
#   ./seats init data/containers --addresses seats-0:17000,seats-1:17000,seats-2:17000,seats-3:17000
#   export OWNER=$(id -u):$(id -g)
#   docker compose -f deploy/compose.yaml up -d
#   docker compose -f deploy/compose.yaml run --rm operator call /data book '{"seat": "12A", "name": "ann"}'
#   docker compose -f deploy/compose.yaml run --rm operator status /data
x-container: &container
  image: localhost/seats:1.0
  pull_policy: never
  user: ${OWNER:-1000:1000}
  volumes:
    - ../data/containers:/data

x-replica: &replica
  # A replica that was removed from the cluster ends with 0, and stays down.
  restart: on-failure
  stop_grace_period: 40s

services:
  seats-0:
    <<: [*container, *replica]
    command: [replica, /data, "0", --http, "0.0.0.0:17100"]
    ports: ["127.0.0.1:17100:17100"]
  seats-1:
    <<: [*container, *replica]
    command: [replica, /data, "1", --http, "0.0.0.0:17100"]
    ports: ["127.0.0.1:17101:17100"]
  seats-2:
    <<: [*container, *replica]
    command: [replica, /data, "2", --http, "0.0.0.0:17100"]
    ports: ["127.0.0.1:17102:17100"]
  seats-3:
    <<: [*container, *replica]
    command: [replica, /data, "3", --http, "0.0.0.0:17100"]
    ports: ["127.0.0.1:17103:17100"]

  # The replicas' names exist only in this network, so the commands run in it. "up" does not start this one.
  operator:
    <<: *container
    profiles: [tools]
