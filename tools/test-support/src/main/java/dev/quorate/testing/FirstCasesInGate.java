package dev.quorate.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.engine.UniqueId;

/** Marks a slow parameterised test. The gate runs only its first cases, and {@code -Plong} runs all. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Tag("partly-long")
@ExtendWith(FirstCasesInGate.Condition.class)
public @interface FirstCasesInGate {
    /** How many cases the gate runs. */
    int value() default 1;

    /** Skips the later cases, unless the profile {@code long} has set its property. */
    final class Condition implements ExecutionCondition {
        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            int inGate = context.getRequiredTestMethod()
                    .getAnnotation(FirstCasesInGate.class)
                    .value();
            return Boolean.getBoolean("quorate.test.long")
                            || isAmongFirst(inGate, UniqueId.parse(context.getUniqueId()))
                    ? ConditionEvaluationResult.enabled("this suite has the case")
                    : ConditionEvaluationResult.disabled("further cases of slow tests run with -Plong");
        }

        /** JUnit asks first for the method, and then for each case, which it numbers from {@code #1}. */
        private static boolean isAmongFirst(int count, UniqueId test) {
            UniqueId.Segment last = test.getLastSegment();
            return !last.getType().equals("test-template-invocation")
                    || Integer.parseInt(last.getValue().substring(1)) <= count;
        }
    }
}
