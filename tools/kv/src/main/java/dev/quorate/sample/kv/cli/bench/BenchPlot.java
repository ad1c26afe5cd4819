package dev.quorate.sample.kv.cli.bench;

import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Latency against throughput as an SVG image that needs nothing else: for screens, dark ones too, and for paper. */
final class BenchPlot {
    private static final int LEFT = 64;
    private static final int RIGHT = 730;
    private static final int TOP = 112;
    private static final int BOTTOM = 432;

    @SuppressWarnings("InlineFormatString") // Too long for that.
    private static final String FRAME = """
            <svg xmlns="http://www.w3.org/2000/svg" width="820" height="490" viewBox="0 0 820 490" role="img"
                font-family="system-ui, 'Segoe UI', 'DejaVu Sans', Helvetica, Arial, sans-serif" font-size="13">
            <title>%1$s</title>
            <style>
              .paper { fill: #ffffff } text { fill: #1c2330 } .quiet { fill: #5b6472 } .grid { stroke: #e3e6eb }
              .p50 { stroke: #1d5fc4 } .p99 { stroke: #c2500a } .dot.p50 { fill: #1d5fc4 } .dot.p99 { fill: #ffffff }
              .halo { stroke: #ffffff }
              @media screen and (prefers-color-scheme: dark) {
                .paper { fill: #12161c } text { fill: #e4e8ee } .quiet { fill: #98a2b0 } .grid { stroke: #2a313b }
                .p50 { stroke: #7db2ff } .p99 { stroke: #ffa05c } .dot.p50 { fill: #7db2ff } .dot.p99 { fill: #12161c }
                .halo { stroke: #12161c }
              }
              .line { fill: none; stroke-width: 2 } .range { stroke-width: 1 } .dot { stroke-width: 2 }
              .halo { stroke-width: 4; stroke-linejoin: round; paint-order: stroke }
            </style>
            <rect class="paper" width="820" height="490"/>
            <text x="24" y="32" font-size="18" font-weight="600">%1$s</text>
            <text class="quiet" x="24" y="53">%2$s</text>
            <text class="quiet" x="24" y="71">%3$s</text>
            <text class="quiet" x="24" y="98">latency, ms</text>
            <text class="quiet" x="730" y="474" text-anchor="end">throughput, requests/s</text>
            %4$s</svg>
            """;

    private final List<BenchResult> results;
    private final PlotAxis throughput;
    private final PlotAxis latency;
    private final StringBuilder parts = new StringBuilder();

    private BenchPlot(List<BenchResult> results) {
        this.results = results;
        this.throughput = PlotAxis.linear(max(BenchRun::requestsPerSecond), LEFT, RIGHT);
        double least = results.stream()
                .mapToDouble(result -> result.spread(BenchPlot::p50).min())
                .min()
                .orElse(1);
        // Space for the label below the lowest point.
        this.latency = PlotAxis.logarithmic(least / 1.5, max(BenchPlot::p99), BOTTOM, TOP);
    }

    /**
     * The whole image.
     *
     * @param subject what was measured, a line
     * @param manner how, another line
     */
    static String draw(String subject, String manner, List<BenchResult> results) {
        // Where nothing was answered there is nothing to draw.
        BenchPlot plot = new BenchPlot(results.stream()
                .filter(result -> result.median(BenchPlot::p50) > 0)
                .toList());
        plot.drawAxes();
        plot.drawLegend();
        plot.drawCurve("p99", BenchPlot::p99);
        plot.drawCurve("p50", BenchPlot::p50);
        plot.drawNames();
        return FRAME.formatted("Latency against throughput", escape(subject), escape(manner), plot.parts);
    }

    private static double p50(BenchRun run) {
        return run.millis(50);
    }

    private static double p99(BenchRun run) {
        return run.millis(99);
    }

    private double max(ToDoubleFunction<BenchRun> figure) {
        return results.stream()
                .mapToDouble(result -> result.spread(figure).max())
                .max()
                .orElse(1);
    }

    private void drawAxes() {
        for (double tick : throughput.ticks()) {
            line("grid", throughput.at(tick), TOP, throughput.at(tick), BOTTOM);
            text("quiet", "middle", throughput.at(tick), BOTTOM + 20, number(tick));
        }
        for (double tick : latency.ticks()) {
            line("grid", LEFT, latency.at(tick), RIGHT, latency.at(tick));
            text("quiet", "end", LEFT - 8, latency.at(tick) + 4, number(tick));
        }
    }

    private void drawLegend() {
        line("line p50", 497, 93, 525, 93);
        dot("p50", 511, 93);
        text("", "start", 533, 97, "median");
        line("line p99", 595, 93, 623, 93);
        dot("p99", 609, 93);
        text("", "start", 631, 97, "99th percentile");
    }

    /** A dot for each load, with the range of its runs in both directions. */
    private void drawCurve(String name, ToDoubleFunction<BenchRun> figure) {
        String points = results.stream()
                .map(result -> format("%.1f,%.1f", x(result), latency.at(result.median(figure))))
                .collect(Collectors.joining(" "));
        parts.append("<polyline class=\"line ").append(name).append("\" points=\"" + points + "\"/>\n");
        for (BenchResult result : results) {
            Spread across = result.spread(BenchRun::requestsPerSecond);
            Spread up = result.spread(figure);
            double y = latency.at(up.median());
            line("range " + name, throughput.at(across.min()), y, throughput.at(across.max()), y);
            line("range " + name, x(result), latency.at(up.min()), x(result), latency.at(up.max()));
            dot(name, x(result), y);
        }
    }

    /** Below and to the right of the lower curve, where there is nothing else, unless the curve turns back. */
    private void drawNames() {
        double before = LEFT;
        for (BenchResult result : results) {
            BenchLoad load = result.load();
            String name = load.rate().isPresent() ? number(load.rate().getAsInt()) + "/s" : load.name();
            double y = latency.at(result.median(BenchPlot::p50));
            if (x(result) >= before) {
                text("halo", "start", x(result) + 9, y + 16, name);
            } else {
                text("halo", "end", x(result) - 9, y - 8, name);
            }
            before = x(result);
        }
    }

    private double x(BenchResult result) {
        return throughput.at(result.median(BenchRun::requestsPerSecond));
    }

    private void line(String style, double x1, double y1, double x2, double y2) {
        parts.append(format(
                "<line class=\"%s\" x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\"/>%n", style, x1, y1, x2, y2));
    }

    private void dot(String style, double x, double y) {
        parts.append(format("<circle class=\"dot %s\" cx=\"%.1f\" cy=\"%.1f\" r=\"4\"/>%n", style, x, y));
    }

    private void text(String style, String anchor, double x, double y, String text) {
        parts.append(format(
                "<text class=\"%s\" text-anchor=\"%s\" x=\"%.1f\" y=\"%.1f\">%s</text>%n",
                style, anchor, x, y, escape(text)));
    }

    @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are no dependency.
    private static String format(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }

    private static String number(double tick) {
        return new DecimalFormat("#,##0.######", DecimalFormatSymbols.getInstance(Locale.ROOT)).format(tick);
    }

    /** Text as XML has it; what XML cannot have at all becomes a question mark. */
    static String escape(String text) {
        return text.replaceAll("[^\\t\\n\\r\\x20-\\uD7FF\\uE000-\\uFFFD\\x{10000}-\\x{10FFFF}]", "?")
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
