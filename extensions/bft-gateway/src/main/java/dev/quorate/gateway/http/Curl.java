package dev.quorate.gateway.http;

import dev.quorate.gateway.api.Api;
import dev.quorate.gateway.api.Routes;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.json.ExampleCall;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Writes a command that calls a gateway, for a newcomer to copy. */
final class Curl {
    private Curl() {}

    /** Fetches the gateway's description if no method has obvious arguments. */
    static String example(List<Api> apis, String url, Path tokenFile) {
        String request = apis.stream()
                .flatMap(api -> api.calls().stream().flatMap(call -> request(url + api.name(), call).stream()))
                .findFirst()
                .orElse(url + Routes.DESCRIPTION.substring(1));
        return "curl -H \"Authorization: Bearer $(cat " + Text.quote(tokenFile) + ")\" " + request;
    }

    private static Optional<String> request(String apiUrl, Api.Call call) {
        String key = call.isReadOnly() ? "" : "-H \"Idempotency-Key: $RANDOM-$RANDOM\" ";
        return ExampleCall.arguments(call.parameters(), call.isReadOnly())
                .map(json -> key + apiUrl + "/" + call.name() + " -d '" + json + "'");
    }
}
