package dev.quorate.sample.kv.cli.shared;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.Protocol;
import dev.quorate.core.Versions;
import dev.quorate.crypto.files.DurableWrite;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.files.TextFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.format.KvLimits;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;

/**
 * A directory with what a cluster needs: its configuration and everybody's keys.
 *
 * <p>That one directory holds the keys of all is for trying things on one machine. On several, each gets {@code
 * cluster.yaml}, {@code store.properties}, its own key, the file that says that it was never started, and
 * for MinBFT its own USIG.
 */
public record KvFolder(Path path) {
    public static final String HOST = "127.0.0.1";
    /** The largest quota of a store, in MiB. */
    public static final int MAX_STORE_MIB = 1 << 20;

    public static final int DEFAULT_STORE_MIB = (int) (KvLimits.DEFAULT_STORE_BYTES >> 20);

    public static final String STORE_FILE = "store.properties";
    private static final int MAX_STORE_FILE_BYTES = 1 << 16;
    private static final String STORE_KEY = "maxStoreMib";
    private static final String FORM_KEY = "initialForm";
    private static final String MAP = "map";
    private static final String FILL_KEY = "permitFill";

    /** Makes keys and a configuration; {@code ports} are those of the replicas, in the order of their ids. MinBFT gets the software USIG. */
    public static KvFolder create(Path path, Protocol protocol, List<Integer> ports, int clients) throws IOException {
        return create(path, UsigChoice.forDemo(protocol), ports, clients);
    }

    /** Makes keys and a configuration for a cluster that differs from the usual one. */
    public static KvFolder create(Path path, Choices choices, List<Integer> ports, int clients) throws IOException {
        List<String> addresses = ports.stream().map(port -> HOST + ":" + port).toList();
        ClusterFolder.create(path, choices, addresses, clients, Versions.newest(new KeyValueStore()));
        KvFolder folder = new KvFolder(path);
        folder.describeNewStore(DEFAULT_STORE_MIB);
        return folder;
    }

    /** The configuration, keys and stores in it. */
    public ClusterFolder files() {
        return new ClusterFolder(path);
    }

    /** Describes the store's initial state. Earlier releases wrote it only for a quota other than the default. */
    public Path storeFile() {
        return path.resolve(STORE_FILE);
    }

    /** Lets a cluster that has not started yet begin on the map, with this quota. */
    public void describeNewStore(int mib) throws IOException {
        DurableWrite.FOLDER_FILE.replace(
                storeFile(),
                "# Every replica needs this file. Do not change it once the cluster has started.\n" + STORE_KEY + "="
                        + mib + "\n" + FORM_KEY + "=" + MAP + "\n");
    }

    /** Lets the clients of a cluster that is made for measurements generate entries. */
    public void permitFill() throws IOException {
        Properties properties = storeProperties();
        properties.setProperty(FILL_KEY, "true");
        StringWriter text = new StringWriter();
        properties.store(text, null);
        DurableWrite.FOLDER_FILE.replace(storeFile(), text.toString());
    }

    /** The store in its initial state. */
    public KeyValueStore store() throws IOException {
        KeyValueStore store = storeInInitialForm();
        return Boolean.parseBoolean(storeProperties().getProperty(FILL_KEY)) ? store.permittingFill() : store;
    }

    /** Says which defaults {@link #store} takes, and which lines it ignores. Folders of earlier releases may rely on both. */
    public List<String> warnings() throws IOException {
        if (!PrivateFiles.exists(storeFile())) {
            return List.of("there is no " + storeFile() + ", so the store takes the first release's defaults: "
                    + DEFAULT_STORE_MIB
                    + " MiB, on the heap. If the other replicas have that file, stop this one and copy it");
        }
        Properties properties = storeProperties();
        Set<String> unknown = new TreeSet<>(properties.stringPropertyNames());
        unknown.removeAll(Set.of(STORE_KEY, FORM_KEY));
        if (properties.getProperty(FILL_KEY, "").matches("(?i)true|false")) {
            unknown.remove(FILL_KEY);
        }
        return unknown.stream()
                .map(key -> storeFile() + ": the line with " + Text.escape(key) + " is not understood, and is ignored")
                .toList();
    }

    /** That is the old form, unless the cluster was made on the map. */
    private KeyValueStore storeInInitialForm() throws IOException {
        String form = storeProperties().getProperty(FORM_KEY);
        if (form == null) {
            return new KeyValueStore(storeBytes());
        }
        if (!form.strip().equals(MAP)) {
            throw CliException.mistake(
                    storeFile() + " has an unknown " + FORM_KEY + "; copy the file from another replica");
        }
        return KeyValueStore.onMap(storeBytes());
    }

    /** What the store holds at most, in bytes. */
    public long storeBytes() throws IOException {
        try {
            int mib = Integer.parseInt(
                    storeProperties().getProperty(STORE_KEY, "").strip());
            if (mib >= 1 && mib <= MAX_STORE_MIB) {
                return (long) mib << 20;
            }
        } catch (NumberFormatException e) {
            throw unusable(e);
        }
        throw unusable(null);
    }

    private Properties storeProperties() throws IOException {
        Properties properties = new Properties();
        if (!PrivateFiles.exists(storeFile())) {
            properties.setProperty(STORE_KEY, String.valueOf(DEFAULT_STORE_MIB));
            return properties;
        }
        try {
            properties.load(new StringReader(TextFiles.readWithPlainSpaces(storeFile(), MAX_STORE_FILE_BYTES)));
            return properties;
        } catch (IllegalArgumentException e) {
            throw unusable(e);
        }
    }

    private CliException unusable(Exception cause) {
        return CliException.mistake(
                storeFile() + " must contain " + STORE_KEY + "=N, with N from 1 to " + MAX_STORE_MIB, cause);
    }

    /** The cluster's configuration, whose limits admit the store's operations. */
    public ClusterConfig config() throws IOException {
        return KvProgram.INSTANCE.config(path);
    }

    /** A client that goes on if it is given another key. */
    public KvClient connect(ClusterConfig config, int id) throws IOException {
        return new KvClient(files().connect(config, id));
    }
}
