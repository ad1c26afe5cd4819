package dev.quorate.project;

import static dev.quorate.project.GeneratedPage.code;
import static dev.quorate.project.GeneratedPage.requiredJavadoc;

import dev.quorate.operator.inspect.ProblemKind;
import java.util.List;
import java.util.stream.Stream;

/** Generates docs/reference/gateway-errors.md. */
final class GatewayErrorsPage {
    private GatewayErrorsPage() {}

    static String text() {
        return new GeneratedPage("Gateway errors", "`ProblemKind` and its javadoc")
                .paragraph("""
                    A gateway reports each [error](../build/gateway.md#errors) as one of these problems. Its `type` is
                    `urn:quorate:problem:` followed by its `title`. For sizes and times, see [Gateway limits](gateway-limits.md).
                    """)
                .table(
                        List.of("Status", "`title`", "`outcome`", "Meaning"),
                        Stream.of(ProblemKind.values())
                                .map(kind -> List.of(
                                        kind.status(), code(kind.title()), kind.outcome(), requiredJavadoc(kind))))
                .text();
    }
}
