package dev.quorate.sample.guest;

import java.io.File;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** An application server in small: deploys {@link Application} several times, on a thread that outlives all deployments. */
public final class Container {
    private Container() {}

    /** The arguments are the number of deployments, and those of the application. Waits for each class loader to be collected. */
    public static void main(String[] args) throws Exception {
        for (int i = 0; i < Integer.parseInt(args[0]); i++) {
            WeakReference<ClassLoader> loader = deploy(Arrays.copyOfRange(args, 1, args.length));
            while (!loader.refersTo(null)) {
                System.gc();
                TimeUnit.MILLISECONDS.sleep(200);
            }
        }
    }

    private static WeakReference<ClassLoader> deploy(String[] args) throws Exception {
        List<URL> path = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            path.add(Path.of(entry).toUri().toURL());
        }
        try (URLClassLoader loader =
                new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            loader.loadClass(Container.class.getPackageName() + ".Application")
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) args);
            return new WeakReference<>(loader);
        }
    }
}
