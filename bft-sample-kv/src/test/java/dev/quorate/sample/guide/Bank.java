package dev.quorate.sample.guide;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.KeyedCalls;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReadResult;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Accounts with a balance each. Operations and results are text. */
public final class Bank extends MapService {
    private static final int MAX_LISTED = 100;
    private static final Bytes OUTCOMES = Bytes.fromHex("ff"); // No account begins with it: their keys are UTF-8.

    private final KeyedCalls keyed = new KeyedCalls(this, OUTCOMES);

    @Override
    public byte[] execute(Operation operation) throws Exception {
        return keyed.execute(operation, super::execute); // A retry with an idempotency key runs once.
    }

    @Override
    protected byte[] execute(Operation operation, StateMap state) throws OperationRefusedException {
        String[] words = operation.asString().split(" ", -1);
        switch (words[0]) {
            case "deposit" -> add(state, words[1], amount(words[2]));
            case "transfer" -> {
                add(state, words[2], amount(words[3]));
                add(state, words[1], -amount(words[3])); // If this throws, the line above is undone.
            }
            default -> {
                return read(operation, state).value();
            }
        }
        return "done".getBytes(UTF_8);
    }

    @Override
    protected ReadResult read(Operation operation, StateMap state) throws OperationRefusedException {
        String[] words = operation.asString().split(" ", -1);
        String result = switch (words[0]) {
            case "balance" -> Long.toString(balance(state, words[1]));
            case "list" -> list(state, words[1]);
            default -> throw new OperationRefusedException("unknown operation");
        };
        return ReadResult.of(result.getBytes(UTF_8));
    }

    private static String list(StateMap state, String prefix) {
        List<String> accounts = new ArrayList<>();
        for (StateMap.Entry entry : state.withPrefix(key(prefix))) {
            if (accounts.size() == MAX_LISTED) {
                break; // The rest is never read from disk.
            }
            accounts.add(new String(entry.key().toArray(), UTF_8) + "=" + number(entry.value()));
        }
        return String.join(" ", accounts);
    }

    private static void add(StateMap state, String account, long amount) throws OperationRefusedException {
        long balance = Math.addExact(balance(state, account), amount);
        if (balance < 0) {
            throw new OperationRefusedException("the account would be overdrawn");
        }
        state.put(
                key(account),
                Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(balance).array()));
    }

    private static long balance(StateMap state, String account) {
        return state.get(key(account)).map(Bank::number).orElse(0L);
    }

    private static long amount(String word) throws OperationRefusedException {
        if (!word.matches("[0-9]{1,18}")) {
            throw new OperationRefusedException("an amount has 1 to 18 digits");
        }
        return Long.parseLong(word);
    }

    private static Bytes key(String account) {
        return Bytes.wrap(account.getBytes(UTF_8));
    }

    private static long number(Bytes value) {
        return ByteBuffer.wrap(value.toArray()).getLong();
    }
}
