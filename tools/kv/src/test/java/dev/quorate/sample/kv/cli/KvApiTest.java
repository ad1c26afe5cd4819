package dev.quorate.sample.kv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.gateway.api.Api;
import dev.quorate.gateway.api.Body;
import dev.quorate.gateway.api.Problem;
import dev.quorate.gateway.api.Route;
import dev.quorate.gateway.api.Routes;
import dev.quorate.objects.LocalClient;
import dev.quorate.sample.kv.KeyValueStore;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class KvApiTest {
    private final LocalClient client = LocalClient.of(KeyValueStore.onMap(1000), CallRules.newest());
    private Routes routes =
            new Routes(client, KvApi.all().stream().map(Api::withOptionalKeys).toList());

    private CompletableFuture<Route.Reply> ask(
            String path, Map<String, List<String>> query, String body, String... header) {
        return routes.find(path)
                .answer(new Route.Request(
                        query, name -> List.of(header), Body.of(body.replace('\'', '"')), () -> new Body(bytes -> {})));
    }

    private static String text(CompletableFuture<Route.Reply> reply) {
        byte[] body = reply.handle((done, failure) -> failure == null
                        ? done.body().takeAll()
                        : Problem.of(failure).toJson())
                .join();
        return new String(body, UTF_8).replace('"', '\'').strip();
    }

    private String call(String path, String body, String... key) {
        return text(ask(path, Map.of(), body, key));
    }

    private String changes(String parameter, String value) {
        return text(ask("/text/entries/watch", Map.of(parameter, List.of(value)), "", "0")
                .join()
                .rest()
                .orElseThrow()
                .get());
    }

    @Test
    void byDefaultEveryWriteNeedsAKey() {
        routes = new Routes(client, KvApi.all());
        for (String write : List.of("/text/put", "/bytes/delete", "/text/compare-and-set/receipt")) {
            assertThat(call(write, "{}")).contains("requires the header Idempotency-Key");
        }
        assertThat(call("/text/size", "")).isEqualTo("'0'");
    }

    @Test
    void textsAndBytesAreTheSameEntries() {
        assertThat(call("/text/put", "{'key':'a','value':'é'}")).isEqualTo("null");
        assertThat(call("/bytes/get", "{'key':'YQ=='}")).isEqualTo("'w6k='");
        assertThat(call("/text/compare-and-set", "{'key':'a','value':'x'}")).isEqualTo("false");
        assertThat(call("/text/compare-and-set", "{'key':'a','expected':'é','value':'x'}", "k"))
                .isEqualTo("true");
        assertThat(text(ask("/outcome", Map.of(), "", "k"))).endsWith("'result':true}");
        assertThat(call("/text/scan", "{'from':'','limit':5}"))
                .isEqualTo("{'entries':[{'key':'a','value':'x'}],'more':false}");
        assertThat(call("/text/size", "")).isEqualTo("'1'");
        assertThat(call("/text/delete", "{'key':'a'}")).isEqualTo("true");
        assertThat(call("/text/get", "{'key':'a'}")).isEqualTo("null");
    }

    @Test
    void whatCannotBeStoredOrShownIsExplained() {
        call("/bytes/put", "{'key':'YQ==','value':'/w=='}");
        assertThat(call("/text/get", "{'key':'a'}")).contains("502", "/bytes");
        assertThat(call("/text/put", "{'key':'\\ud800','value':''}")).contains("400", "/bytes");
        assertThat(call("/text/put", "{'key':null,'value':''}")).contains("400", "not null");
        assertThat(call("/text/put", "{'key':'b','value':'" + "x".repeat(1000) + "'}"))
                .contains("409", "quotaMib");
    }

    @Test
    void aWatchSelectsKeys() {
        List.of("a", "ab", "b").forEach(key -> call("/text/put", "{'key':'" + key + "','value':''}"));
        assertThat(changes("key", "a")).endsWith("[{'key':'a','value':''}]");
        assertThat(changes("prefix", "a")).endsWith("[{'key':'a','value':''},{'key':'ab','value':''}]");
        assertThat(changes("after", "ab")).endsWith("[{'key':'b','value':''}]");
        assertThat(changes("from", "b")).endsWith("[{'key':'b','value':''}]");
        assertThat(changes("to", "ab")).endsWith("[{'key':'a','value':''}]");
    }

    @Test
    void aChangeThatIsNoTextBecomesAGap() {
        call("/bytes/put", "{'key':'YQ==','value':'/w=='}");
        assertThat(changes("key", "a")).contains("/bytes").endsWith("id: 1\nevent: gap\ndata: []");
    }

    @Test
    void aPrefixIsReadInPages() {
        List.of("a", "ab", "b").forEach(key -> call("/text/put", "{'key':'" + key + "','value':''}"));
        assertThat(text(ask("/text/entries/read", Map.of("prefix", List.of("a"), "limit", List.of("1")), "")))
                .isEqualTo("{'entries':[{'key':'a','value':''}],'next':'YQA'}");
        assertThat(text(ask("/text/entries/read", Map.of("prefix", List.of("a"), "cursor", List.of("YQA")), "")))
                .isEqualTo("{'entries':[{'key':'ab','value':''}],'next':null}");
    }
}
