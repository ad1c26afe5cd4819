package dev.quorate.operator.json;

import java.math.BigDecimal;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.StringNode;

/**
 * Bounds the digits for which the exponents in one JSON text stand. A constructor that rounds {@code "1e1000"} writes all its zeros, so
 * many such numbers would fill the heap. This makes the text's nodes, so that each string knows the budget that it shares.
 */
final class Exponents extends JsonNodeFactory {
    private static final long serialVersionUID = 1;
    private static final int MAX_DIGITS = 1_000_000;

    private long digits;

    private final class Member extends StringNode {
        private static final long serialVersionUID = 1;

        Member(String text) {
            super(text);
        }

        void charge(BigDecimal value) {
            digits += Math.max(0, Math.abs((long) value.scale()) - stringValue().length());
            Mapping.require(digits <= MAX_DIGITS, "exponents of at most " + MAX_DIGITS + " in all numbers together");
        }
    }

    @Override
    public StringNode stringNode(String text) {
        return new Member(text);
    }

    /** Counts a value that was read from this node, if it is a decimal. */
    static void charge(JsonNode json, Object value) {
        if (json instanceof Member member && value instanceof BigDecimal decimal) {
            member.charge(decimal);
        }
    }
}
