package dev.quorate.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class BytesPropertyTest {
    @Property(seed = "1")
    void equalContentIsEqual(@ForAll byte[] content) {
        assertThat(Bytes.copyOf(content)).isEqualTo(Bytes.wrap(content)).hasSameHashCodeAs(Bytes.wrap(content));
    }

    @Property(seed = "1")
    void differentContentDiffersAndIsOrderedAsUnsigned(@ForAll byte[] left, @ForAll byte[] right) {
        Bytes first = Bytes.copyOf(left);
        Bytes second = Bytes.copyOf(right);

        assertThat(first.equals(second)).isEqualTo(Arrays.equals(left, right));
        assertThat(Integer.signum(first.compareTo(second)))
                .isEqualTo(Integer.signum(Arrays.compareUnsigned(left, right)))
                .isEqualTo(-Integer.signum(second.compareTo(first)));
    }

    @Property(seed = "1")
    void bytesStartOnlyWithTheirPrefixes(@ForAll byte[] left, @ForAll byte[] right) {
        Bytes whole = Bytes.wrap(left);
        Bytes rest = whole.last(left.length / 2);
        Bytes other = Bytes.wrap(right);

        assertThat(rest.startsWith(rest.first(rest.length() / 2))).isTrue();
        assertThat(rest.startsWith(other)).isEqualTo(rest.toHex().startsWith(other.toHex()));
    }

    @Property(seed = "1")
    void aPartOfAnArrayIsLikeAnArrayOfItsOwn(@ForAll byte[] before, @ForAll byte[] content, @ForAll byte[] after) {
        byte[] all = ByteBuffer.allocate(before.length + content.length + after.length)
                .put(before)
                .put(content)
                .put(after)
                .array();
        Bytes part = Bytes.wrap(all, before.length, content.length);
        Bytes whole = Bytes.wrap(content);

        assertThat(part).isEqualTo(whole).hasSameHashCodeAs(whole).hasToString(whole.toString());
        assertThat(part.compareTo(whole)).isZero();
        assertThat(part.length()).isEqualTo(content.length);
        assertThat(part.toArray()).isEqualTo(content);
        assertThat(part.unsafeArray()).isEqualTo(content);
        assertThat(part.unsafeBuffer()).isEqualTo(ByteBuffer.wrap(content));
        assertThat(part.toHex()).isEqualTo(whole.toHex());
        assertThat(Digest.sha256(part)).isEqualTo(Digest.sha256(whole));
        assertThat(part.compact().unsafeArray()).hasSameSizeAs(content);
        for (int count = 0; count <= content.length; count++) {
            assertThat(part.last(count).toArray())
                    .isEqualTo(Arrays.copyOfRange(content, content.length - count, content.length));
        }
    }

    @Property(seed = "1")
    void hexRoundTrip(@ForAll byte[] content) {
        Bytes bytes = Bytes.copyOf(content);
        assertThat(Bytes.fromHex(bytes.toHex())).isEqualTo(bytes);
        assertThat(bytes.toHex()).hasSize(2 * bytes.length());
    }

    @Property(seed = "1")
    void copiesAreIndependent(@ForAll byte[] content) {
        byte[] given = content.clone();
        Bytes bytes = Bytes.copyOf(given);
        Arrays.fill(given, (byte) 0x55);
        Arrays.fill(bytes.toArray(), (byte) 0x55);

        assertThat(bytes.toArray()).isEqualTo(content);
    }

    @Example
    void printsLengthAndBeginning() {
        assertThat(Bytes.EMPTY).hasToString("0 bytes");
        assertThat(Bytes.fromHex("0aff")).hasToString("2 bytes 0aff");
        assertThat(Bytes.wrap(new byte[9])).hasToString("9 bytes 0000000000000000…");
    }

    @Example
    void refusesWhatIsNotHexadecimal() {
        assertThatThrownBy(() -> Bytes.fromHex("0")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Bytes.fromHex("0g")).isInstanceOf(IllegalArgumentException.class);
    }

    @Property
    void readCopiesWhatIsThereAndRefusesEveryOtherLength(@ForAll byte[] content) {
        ByteBuffer in = ByteBuffer.wrap(content);
        for (int length : new int[] {-1, content.length + 1, Integer.MAX_VALUE}) {
            assertThatThrownBy(() -> Bytes.read(in, length)).isInstanceOf(BufferUnderflowException.class);
        }
        Bytes expected = Bytes.copyOf(content);
        Bytes read = Bytes.read(in, content.length);
        Arrays.fill(content, (byte) 7);

        assertThat(read).isEqualTo(expected);
        assertThat(in.hasRemaining()).isFalse();
    }
}
