/** A USIG in a process of its own, behind a Unix domain socket: the example of a custom USIG. */
open module dev.quorate.usig.isolated {
    requires dev.quorate.usig;
    requires info.picocli;

    provides dev.quorate.usig.UsigProvider with
            dev.quorate.usig.isolated.IsolatedUsigProvider;
}
