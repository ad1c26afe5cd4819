package visits;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.objects.ObjectClient;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

@RestController
class VisitController {
    private final BftClient client;

    VisitController(BftClient client) {
        this.client = client;
    }

    /** A caller's retry repeats its key, and so counts once. */
    @PostMapping("/visits/{page}")
    int visit(@PathVariable String page, @RequestHeader("Idempotency-Key") String key) {
        return ObjectClient.of(Visits.class, new CallKey(key).on(client)).visit(page);
    }
}
