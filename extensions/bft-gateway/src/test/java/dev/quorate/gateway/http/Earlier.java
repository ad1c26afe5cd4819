package dev.quorate.gateway.http;

/** A version of {@link OddCallsTest.Shop} before the color blue. */
interface Earlier {
    interface Shop {
        enum Color {
            RED
        }

        final class StainException extends Exception {
            private static final long serialVersionUID = 1;
            final Color color;

            StainException(Color color) {
                this.color = color;
            }
        }

        Color paint() throws IllegalArgumentException;

        void spill() throws StainException;
    }
}
