package dev.quorate.core.backup;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.proof.Evidence;
import dev.quorate.core.wire.Envelope;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** A {@link BackupHead} as records, and back. */
final class HeadRecords {
    /** For all but the list of clients. */
    private static final int FREE_SEPARATORS = 10_000;

    /** A client has one in 14 bytes. */
    private static final int BYTES_FOR_A_SEPARATOR = 12;

    /** Longer than a USIG's identity. */
    private static final int MAX_LINE = 256 << 10;

    private HeadRecords() {}

    static void write(BackupHead head, RecordOutput out) throws IOException {
        ClusterConfig config = head.config();
        Bytes yaml = Bytes.wrap(config.toYaml().getBytes(StandardCharsets.UTF_8));
        if (yaml.length() > RecordKind.CONFIGURATION.maxBytes()) {
            throw new InvalidBackupException("a backup cannot hold a configuration of more than "
                    + RecordKind.CONFIGURATION.maxBytes() + " bytes: revoke clients that you do not need");
        }
        Bytes stable = head.certificate().equals(StableCertificate.INITIAL)
                ? Bytes.EMPTY
                : Envelope.unsignedFrame(config, new Stable(new ReplicaId(0), head.certificate()));
        certificate(stable, config);
        out.write(RecordKind.CONFIGURATION, yaml);
        for (Bytes handover : head.handovers()) {
            out.write(RecordKind.HANDOVER, handover);
        }
        out.write(RecordKind.CERTIFICATE, stable);
        for (Map.Entry<String, Bytes> file : head.serviceFiles().entrySet()) {
            byte[] name = file.getKey().getBytes(StandardCharsets.US_ASCII);
            ByteBuffer record = ByteBuffer.allocate(
                            1 + name.length + file.getValue().length())
                    .put((byte) name.length)
                    .put(name)
                    .put(file.getValue().unsafeBuffer());
            out.write(RecordKind.SERVICE_FILE, Bytes.wrap(record.array()));
        }
    }

    /** Reads a head whose certificate is valid in its own configuration. */
    static BackupHead read(RecordInput in) throws IOException {
        ClusterConfig config = configuration(in);
        List<Bytes> handovers = all(in, RecordKind.HANDOVER, BackupHead.MAX_HANDOVERS);
        StableCertificate certificate = certificate(in.require(RecordKind.CERTIFICATE), config);
        SortedMap<String, Bytes> files = new TreeMap<>();
        for (Bytes record : all(in, RecordKind.SERVICE_FILE, BackupHead.MAX_FILES)) {
            int length = record.isEmpty() ? 0 : Byte.toUnsignedInt(record.at(0));
            if (length >= record.length()) {
                throw new InvalidBackupException("the backup is malformed: a service file has no name");
            }
            String name = new String(record.unsafeArray(), 1, length, StandardCharsets.US_ASCII);
            if (!files.tailMap(name).isEmpty()) {
                throw new InvalidBackupException("the backup is malformed: its service files are out of order");
            }
            files.put(name, record.last(record.length() - 1 - length));
        }
        try {
            return new BackupHead(config, handovers, certificate, files);
        } catch (IllegalArgumentException e) {
            throw new InvalidBackupException("the backup is malformed: " + e.getMessage());
        }
    }

    private static ClusterConfig configuration(RecordInput in) throws IOException {
        Bytes yaml = in.require(RecordKind.CONFIGURATION);
        String text = new String(yaml.unsafeArray(), StandardCharsets.UTF_8);
        if (!isCheapToParse(text)) {
            throw in.malformed("is not a configuration as Quorate writes it");
        }
        try {
            return ClusterConfig.parse(text);
        } catch (ConfigException e) {
            throw new InvalidBackupException(
                    "this release cannot read the backup's configuration: use the release that wrote the backup");
        }
    }

    /**
     * The text is parsed before anything vouches for it. YAML needs hundreds of bytes for each value, and quadratic time for a long
     * one. So a forged text may have no more values, and no longer ones, than a real configuration of its length.
     */
    private static boolean isCheapToParse(String yaml) {
        long separators = yaml.chars().filter(c -> "\r\n,:?-[{".indexOf(c) >= 0).count();
        return separators <= FREE_SEPARATORS + yaml.length() / BYTES_FOR_A_SEPARATOR
                && yaml.lines().allMatch(line -> line.length() <= MAX_LINE);
    }

    private static List<Bytes> all(RecordInput in, RecordKind kind, int most) throws IOException {
        List<Bytes> records = new ArrayList<>();
        for (Optional<Bytes> next = in.next(kind); next.isPresent(); next = in.next(kind)) {
            if (records.size() == most) {
                throw in.malformed("exceeds the limit of " + most + " for its kind");
            }
            records.add(next.get());
        }
        return records;
    }

    private static StableCertificate certificate(Bytes frame, ClusterConfig config) throws InvalidBackupException {
        if (frame.isEmpty()) {
            return StableCertificate.INITIAL;
        }
        try {
            return Evidence.OF_BACKUP.certificate(frame, config);
        } catch (InvalidProofException e) {
            throw new InvalidBackupException(e.getMessage());
        }
    }
}
