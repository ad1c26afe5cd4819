package dev.quorate.usig.testkit;

import dev.quorate.crypto.PrivateFiles;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.software.HmacUsigProvider;
import java.io.IOException;
import java.nio.file.Files;

/** The contract for a provider whose USIGs share a secret. */
abstract class HmacContract extends UsigContract {
    @Override
    protected UsigProvider provider() {
        return new HmacUsigProvider();
    }

    @Override
    protected void afterDiskLoss(UsigContext context, UsigContext peer) throws IOException {
        PrivateFiles.createDirectory(context.directory());
        PrivateFiles.replace(
                context.directory().resolve("usig.secret"),
                Files.readAllBytes(peer.directory().resolve("usig.secret")));
    }
}
