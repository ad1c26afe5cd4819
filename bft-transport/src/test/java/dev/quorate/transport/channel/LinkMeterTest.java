package dev.quorate.transport.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.FixedLengthFrameDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LinkMeterTest {
    private static final int PACKET_BYTES = 1000;
    private static final int RECORD_BYTES = 10 * PACKET_BYTES;

    private long millis;
    private final List<Double> alarmRates = new ArrayList<>();
    private final FrameDecoder decoder = new FrameDecoder(1 << 20);
    private final LinkMeter meter =
            new LinkMeter(decoder, () -> TimeUnit.MILLISECONDS.toNanos(millis), (ratio, rate) -> alarmRates.add(rate));

    /** Like TLS, the handler in the middle passes on only complete records. */
    private final EmbeddedChannel channel =
            new EmbeddedChannel(meter, new FixedLengthFrameDecoder(RECORD_BYTES), decoder);

    /** Receives frames for one period, with a pause before each part and another between frames. */
    private void receive(int frameBytes, int partBytes, int pauseMillis, int idleMillis) {
        for (long end = millis + 10_000; millis < end; ) {
            ByteBuf frame = Unpooled.wrappedBuffer(new byte[frameBytes])
                    .setInt(0, FrameHeader.whole(frameBytes - Integer.BYTES));
            millis += idleMillis;
            while (frame.isReadable()) {
                millis += pauseMillis;
                channel.writeInbound(Unpooled.copiedBuffer(frame.readSlice(partBytes)));
            }
        }
    }

    @Test
    void aFullLinkIsReportedWithItsRateEvenIfEachFrameFitsOneRecord() {
        receive(RECORD_BYTES, PACKET_BYTES, 10, 0);

        assertThat(meter.busyRatio()).isEqualTo(0.9);
        assertThat(alarmRates).containsExactly(0.8);
    }

    @Test
    void aReadThatEndsOneFrameAndBeginsTheNextKeepsTheLinkBusy() {
        for (; millis <= 10_000; millis += 100) {
            ByteBuf read = Unpooled.wrappedBuffer(new byte[RECORD_BYTES]);
            channel.writeInbound(read.setInt(Integer.BYTES, FrameHeader.whole(RECORD_BYTES - Integer.BYTES)));
        }

        assertThat(meter.busyRatio()).isEqualTo(1);
    }

    @Test
    void theAlarmEndsWhenTheLoadFalls() {
        receive(RECORD_BYTES, PACKET_BYTES, 10, 0);
        receive(RECORD_BYTES, PACKET_BYTES, 10, 100);

        assertThat(meter.busyRatio()).isEqualTo(0.45);
        assertThat(alarmRates).hasSize(1);
    }

    @Test
    void burstsFromABusyMachineDoNotCount() {
        receive(1_000_000, 100_000, 500, 0);

        assertThat(meter.busyRatio()).isZero();
    }

    @Test
    void outagesDoNotCount() {
        receive(RECORD_BYTES, PACKET_BYTES, 2000, 0);

        assertThat(meter.busyRatio()).isZero();
    }

    @Test
    void aReceiverThatStopsReadingDoesNotBlameTheLink() {
        channel.config().setAutoRead(false);
        receive(RECORD_BYTES, PACKET_BYTES, 10, 0);

        assertThat(meter.busyRatio()).isZero();
    }
}
