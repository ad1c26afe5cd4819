package example.readme;

import dev.quorate.objects.ReadOnly;
import java.util.List;

/** The interface that the README shows. */
public interface Counter {
    long add(String name, long addend);

    @ReadOnly
    List<String> top();
}
