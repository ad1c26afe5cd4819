package visits;

public interface Visits {
    int visit(String page);
}
