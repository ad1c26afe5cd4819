package dev.quorate.operator.found;

import dev.quorate.core.Address;
import dev.quorate.core.Card;
import dev.quorate.core.Card.Role;
import dev.quorate.core.NewCard;
import dev.quorate.core.Party;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.files.DurableWrite;
import dev.quorate.operator.change.OutsideSigner;
import dev.quorate.operator.cli.AddressArgument;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ExternalKeyReference;
import dev.quorate.operator.cli.HexBytes;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.ProtocolOption;
import dev.quorate.operator.cli.SignaturesName;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.operator.usig.DeviceCertificate;
import dev.quorate.operator.usig.UsigClaim;
import dev.quorate.operator.usig.UsigOptions;
import dev.quorate.usig.UsigIdentity;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code card}: a party's keys, and the public card that names them. */
@Command(
        name = "card",
        description = {
            "Generate a party's private keys and its public card, on its own machine.",
            "'${ROOT-COMMAND-NAME} found' combines the cards of all parties into a cluster."
                    + " A running cluster admits a card with 'members add', 'clients add' or 'admins'."
        })
public final class CardCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "DIR", description = "A new or empty directory.")
    private Path path;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NAME",
            description = "The party's name, using a-z, 0-9 and hyphens. Replicas are numbered in name order.")
    private String name;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "ADDRESS",
            converter = AddressArgument.class,
            description = AddressArgument.DESCRIPTION)
    private Address address;

    @Option(
            names = "--roles",
            paramLabel = "ROLE",
            split = ",",
            converter = RoleName.class,
            defaultValue = "replica,client,admin",
            description = "The keys to generate (default: ${DEFAULT-VALUE}).")
    private List<Role> roles;

    @Option(
            names = "--external",
            paramLabel = "ROLE=KEY",
            converter = RoleName.class,
            description = "Use an external key for a role. " + ExternalKeyReference.DESCRIPTION)
    private Map<Role, String> externalKeys = new EnumMap<>(Role.class);

    @Mixin
    private ProtocolOption protocol;

    @Mixin
    private UsigOptions usigs;

    @Mixin
    private DeviceCertificate certificate;

    @Option(
            names = "--identity",
            paramLabel = "HEX",
            converter = HexBytes.class,
            description = "The identity of a new USIG created by another program, such as 'usig-isolated init'.")
    private Bytes usigIdentity;

    @Option(names = "--signatures", paramLabel = "NAME", description = SignaturesName.DESCRIPTION)
    private String signatures = SignatureScheme.DEFAULT;

    @Option(
            names = "--admin-key",
            paramLabel = "FILE",
            description = "The public key, in PEM or hexadecimal, of an administrator whose"
                    + " private key is kept elsewhere. That key must sign the card.")
    private Path administratorKey;

    @Option(
            names = "--admin-signature",
            paramLabel = "FILE",
            description = "Complete the card in DIR with the external key's signature of DIR/card.bytes.")
    private Path administratorSignature;

    @Override
    public Integer call() throws IOException {
        Party party = administratorSignature == null ? newCard().create(path) : complete(new Party(path));
        PrintWriter out = spec.commandLine().getOut();
        if (Files.exists(party.cardFile())) {
            out.printf("%s%n", Files.readString(party.cardFile()));
            out.printf(
                    "Send %s to the party that creates or changes the cluster. The keys in %s are secret.%n",
                    party.cardFile(), path);
        } else {
            askForSignature(out, party.card());
        }

        if (party.card().usig().isPresent()) {
            Card.Usig usig = party.card().usig().get();
            new UsigChoice(usig.identity().provider(), usig.settings())
                    .describe(party.unnumberedUsig())
                    .forEach(out::println);
        }
        UsigClaim.of(party.card()).ifPresent(claim -> explainEnrolment(out, claim));
        return 0;
    }

    private void explainEnrolment(PrintWriter out, UsigClaim claim) {
        String program = Program.of(spec).startedAs();
        out.println(
                claim.evidence().isEmpty()
                        ? "Warning: the USIG's device has no manufacturer certificate, so no other party can verify it."
                                + " If the manufacturer publishes one, create the card again with --ek-certificate."
                        : "Each other party verifies your USIG with '" + program + " usig challenge'.");
        out.printf(
                "The USIG takes up space in its device. Before you delete the directory, run: %s usig remove %s%n",
                program, Text.quote(path));
    }

    private NewCard newCard() throws IOException {
        if (name == null) {
            throw CliException.mistake("NAME is missing: the party needs a name, such as alpha");
        }
        if (roles.contains(Role.REPLICA) != (address != null)) {
            throw CliException.mistake(
                    address == null
                            ? "ADDRESS is missing; for a party without a replica, use --roles client or --roles admin"
                            : "only a replica has an ADDRESS: leave it out, or add replica to --roles");
        }
        NewCard card = NewCard.named(name).signatures(SignaturesName.require(signatures));
        if (address != null) {
            card.replica(address);
        }
        if (roles.contains(Role.CLIENT)) {
            card.client();
        }
        if (administratorKey != null) {
            card.administrator(OutsideSigner.publicKey(administratorKey));
        } else if (roles.contains(Role.ADMIN)) {
            card.administrator();
        }
        externalKeys.forEach((role, reference) -> card.externalKey(role, ExternalKeyReference.find(reference)));
        addUsig(card);
        return card;
    }

    private void addUsig(NewCard card) throws IOException {
        Optional<UsigChoice> choice = usigs.choice(protocol.get());
        List<X509Certificate> certificates = certificate.read();
        if (!certificates.isEmpty() && (choice.isEmpty() || usigIdentity != null)) {
            throw CliException.mistake(
                    "--ek-certificate requires --protocol minbft --usig tpm, and cannot be combined with --identity");
        }
        if (choice.isEmpty()) {
            if (usigIdentity != null) {
                throw CliException.mistake("--identity requires --protocol minbft");
            }
            return;
        }
        Map<String, String> settings = choice.get().settings();
        if (usigIdentity == null) {
            card.usig(choice.get().provider(), settings).deviceCertificates(certificates);
            return;
        }
        try {
            UsigIdentity identity = UsigIdentity.decode(usigIdentity);
            if (!identity.provider().equals(choice.get().provider())) {
                throw CliException.mistake("this --identity needs --usig " + identity.provider());
            }
            card.usig(new Card.Usig(identity, settings, Bytes.EMPTY));
        } catch (IllegalArgumentException e) {
            throw CliException.mistake("--identity: " + e.getMessage(), e);
        }
    }

    private void askForSignature(PrintWriter out, Card card) throws IOException {
        DurableWrite.FOLDER_FILE.replace(bytesToSign(), card.bytesToSign().toArray());
        out.printf("The card is not complete until the administrator's key has signed it. With OpenSSL:%n");
        out.printf("  openssl pkeyutl -sign -rawin -inkey KEY -in %s -out SIGNATURE%n", Text.quote(bytesToSign()));
        out.printf(
                "  %s card %s --admin-signature SIGNATURE%n", Program.of(spec).startedAs(), Text.quote(path));
    }

    private Party complete(Party party) throws IOException {
        if (!party.isWaiting()) {
            throw CliException.mistake(path + " has no card that waits for a signature; create one with --admin-key");
        }
        int length = SignatureScheme.named(party.card().signatureScheme()).signatureLength();
        party.addAdministratorSignature(OutsideSigner.signature(administratorSignature, length));
        Files.deleteIfExists(bytesToSign());
        return party;
    }

    /** One value of {@code --roles}. */
    static final class RoleName implements ITypeConverter<Role> {
        @Override
        public Role convert(String text) {
            return Stream.of(Role.values())
                    .filter(role -> role.toString().equalsIgnoreCase(text.strip()))
                    .findFirst()
                    .orElseThrow(() -> new TypeConversionException("'" + text + "' is not replica, client or admin"));
        }
    }

    private Path bytesToSign() {
        return path.resolve("card.bytes");
    }
}
