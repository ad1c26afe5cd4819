package dev.quorate.sample.kv.cli.bench;

import static dev.quorate.sample.kv.cli.bench.BenchFixture.clients;
import static dev.quorate.sample.kv.cli.bench.BenchFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

class BenchPlotTest {
    private static final List<BenchResult> CURVE = List.of(
            clients(1, run(630, 1.43, 5.1), run(610, 1.5, 6), run(640, 1.4, 5)),
            clients(4, run(1400, 2.6, 8), run(1370, 2.7, 9), run(1420, 2.6, 8)),
            clients(16, run(2300, 6.4, 17), run(2200, 6.8, 18), run(2390, 6.3, 16)),
            clients(64, run(3042, 20.4, 38.6), run(2900, 21, 41), run(3100, 20, 38)),
            clients(256, run(2980, 84, 160), run(2800, 90, 190), run(3020, 83, 150)));

    private static Document parse(String svg) throws Exception {
        DocumentBuilderFactory factory = DocumentBuilderFactory.newInstance();
        factory.setNamespaceAware(true);
        return factory.newDocumentBuilder().parse(new InputSource(new StringReader(svg)));
    }

    private static List<Element> all(Document svg, String tag) {
        NodeList found = svg.getElementsByTagNameNS("http://www.w3.org/2000/svg", tag);
        return IntStream.range(0, found.getLength())
                .mapToObj(i -> (Element) found.item(i))
                .toList();
    }

    @Test
    void textStaysText() throws Exception {
        String subject = "usig </text><script>alert(1)</script> & \"more\" \u0007";
        Document svg = parse(BenchPlot.draw(subject, "<i>", CURVE));
        assertThat(all(svg, "script")).isEmpty();
        assertThat(all(svg, "text"))
                .extracting(Element::getTextContent)
                .contains(subject.replace('\u0007', '?'), "<i>");
    }

    @Test
    void eachLoadHasItsNameAndItsPlaceOnBothCurves() throws Exception {
        Document svg = parse(BenchPlot.draw("", "", CURVE));
        assertThat(all(svg, "text"))
                .extracting(Element::getTextContent)
                .contains("1 client", "4 clients", "16 clients", "64 clients", "256 clients");
        assertThat(all(svg, "polyline")).hasSize(2).allSatisfy(curve -> {
            List<Double> x = new ArrayList<>();
            List<Double> y = new ArrayList<>();
            for (String point : curve.getAttribute("points").split(" ", -1)) {
                double[] place = Arrays.stream(point.split(","))
                        .mapToDouble(Double::parseDouble)
                        .toArray();
                x.add(place[0]);
                y.add(place[1]);
            }
            // To the right with the throughput, which falls at last, and up with the latency.
            assertThat(x.subList(0, 4))
                    .isSorted()
                    .allSatisfy(at -> assertThat(at).isBetween(64.0, 730.0));
            assertThat(x.get(4)).isBetween(x.get(2), x.get(3));
            assertThat(y).isSortedAccordingTo((a, b) -> Double.compare(b, a)).hasSize(5);
        });
    }

    @Test
    void aLoadWithoutAnswersIsLeftOut() throws Exception {
        Document svg = parse(BenchPlot.draw("", "", List.of(clients(1, run(0, 0, 0)))));
        assertThat(all(svg, "text")).extracting(Element::getTextContent).doesNotContain("1 client");
    }

    @Test
    void axesHaveRoundNumbers() {
        PlotAxis linear = PlotAxis.linear(3042, 0, 700);
        assertThat(linear.ticks()).containsExactly(0.0, 500.0, 1000.0, 1500.0, 2000.0, 2500.0, 3000.0, 3500.0);
        assertThat(linear.at(1750)).isEqualTo(350);
        PlotAxis logarithmic = PlotAxis.logarithmic(0.3, 18, 200, 0);
        assertThat(logarithmic.ticks()).containsExactly(0.2, 0.5, 1.0, 2.0, 5.0, 10.0, 20.0);
        assertThat(logarithmic.at(2)).isEqualTo(100);
        assertThat(PlotAxis.logarithmic(1, 1, 0, 10).ticks()).containsExactly(1.0, 2.0);
    }
}
