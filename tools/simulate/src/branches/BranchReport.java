import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Prints the lines with branches that no run has taken, and the share that was taken. The script {@code branches} runs it
 * with JaCoCo's XML report, the root of the sources, and the list of unreachable branches.
 */
final class BranchReport {
    /** A line of the list: so many branches of each source line that contains {@code code} cannot be reached. */
    private record Exemption(String file, int branches, String code) {}

    private static final class Count {
        private int taken;
        private int listed;
        private int all;

        private String inWords() {
            return String.format(
                    Locale.ROOT,
                    "%d of %d branches (%.1f %%); %.1f %% without the %d listed ones",
                    taken,
                    all,
                    100.0 * taken / all,
                    100.0 * taken / (all - listed),
                    listed);
        }
    }

    private final Path sources;
    private final List<Exemption> exemptions = new ArrayList<>();
    private final List<Exemption> used = new ArrayList<>();
    private final Map<String, Count> packages = new TreeMap<>();
    private final Count total = new Count();

    private BranchReport(Path sources, Path list) throws IOException {
        this.sources = sources;
        for (String line : Files.readAllLines(list)) {
            if (!line.isBlank() && !line.startsWith("#")) {
                String[] fields = line.split(" +", 3);
                exemptions.add(new Exemption(fields[0] + ".java", Integer.parseInt(fields[1]), fields[2]));
            }
        }
    }

    public static void main(String[] arguments) throws Exception {
        DocumentBuilderFactory xml = DocumentBuilderFactory.newInstance();
        xml.setFeature("http://apache.org/xml/features/nonvalidating/load-external-dtd", false);
        Element root = xml.newDocumentBuilder().parse(Path.of(arguments[0]).toFile()).getDocumentElement();
        BranchReport report = new BranchReport(Path.of(arguments[1]), Path.of(arguments[2]));
        for (Element file : children(root, "sourcefile")) {
            report.add(((Element) file.getParentNode()).getAttribute("name") + "/" + file.getAttribute("name"), file);
        }
        report.print();
    }

    private static List<Element> children(Element parent, String tag) {
        NodeList nodes = parent.getElementsByTagName(tag);
        List<Element> elements = new ArrayList<>();
        for (int i = 0; i < nodes.getLength(); i++) {
            elements.add((Element) nodes.item(i));
        }
        return elements;
    }

    private void add(String path, Element file) throws IOException {
        String name = path.replace("dev/quorate/core/", "");
        List<String> text = Files.readAllLines(sources.resolve(path));
        Count ofPackage = packages.computeIfAbsent(name.substring(0, name.indexOf('/')), key -> new Count());
        for (Element line : children(file, "line")) {
            int number = Integer.parseInt(line.getAttribute("nr"));
            int taken = Integer.parseInt(line.getAttribute("cb"));
            int missed = Integer.parseInt(line.getAttribute("mb"));
            String code = text.get(number - 1).strip();
            int listed = missed == 0 ? 0 : Math.min(missed, listed(name, code));
            for (Count count : List.of(ofPackage, total)) {
                count.taken += taken;
                count.listed += listed;
                count.all += taken + missed;
            }
            if (missed > listed) {
                System.out.printf("%s:%d: %d of %d missed: %s%n", name, number, missed - listed, taken + missed, code);
            }
        }
    }

    private int listed(String file, String code) {
        for (Exemption exemption : exemptions) {
            if (exemption.file().equals(file) && code.contains(exemption.code())) {
                used.add(exemption);
                return exemption.branches();
            }
        }
        return 0;
    }

    private void print() {
        exemptions.stream()
                .filter(exemption -> !used.contains(exemption))
                .forEach(stale -> System.out.println("listed, but reached or gone: " + stale.file() + " " + stale.code()));
        packages.forEach((name, count) -> System.out.printf("%-7s %s%n", name, count.inWords()));
        System.out.printf("%-7s %s%n", "all", total.inWords());
    }
}
