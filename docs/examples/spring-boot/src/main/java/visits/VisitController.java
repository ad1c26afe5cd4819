package visits;

import dev.quorate.core.BftClient;
import dev.quorate.objects.ObjectClient;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class VisitController {
    private final Visits visits;

    VisitController(BftClient client) {
        visits = ObjectClient.of(Visits.class, client);
    }

    @PostMapping("/visits/{page}")
    int visit(@PathVariable String page) {
        return visits.visit(page);
    }
}
