package dev.quorate.core.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The services that test the rest of the check are in {@code bft-objects}. */
class SafeMembersTest {
    private static Optional<SafeMembers.Entry> find(Class<?> owner, String name, Class<?>... parameters) {
        List<ClassDesc> types = Stream.of(parameters)
                .map(type -> type.describeConstable().orElseThrow())
                .toList();
        return SafeMembers.find(
                new Call(null, owner, name, MethodTypeDesc.of(ConstantDescs.CD_void, types), List.of(), null));
    }

    @Test
    void aMethodOfALaterJdkIsNotSafeAlthoughItsClassIsListed() {
        assertThat(find(UUID.class, "fromString", String.class)).isPresent();
        assertThat(find(UUID.class, "ofEpochMillis", long.class)).isEmpty();
    }

    @Test
    void overloadsAreToldApart() {
        assertThat(find(Collections.class, "shuffle", List.class)).isEmpty();
        assertThat(find(Collections.class, "shuffle", List.class, Random.class)).contains(new SafeMembers.Entry(0));
    }

    @Test
    void aSubclassInheritsSafeMethodsButNoConstructors() {
        assertThat(find(Random.class, "toString")).contains(SafeMembers.Entry.READS);
        assertThat(find(Random.class, "<init>")).isEmpty();
    }

    @Test
    void everyListedMemberExists() throws ClassNotFoundException {
        assertThat(SafeMembers.BY_CLASS).hasSizeGreaterThan(200);
        for (String name : SafeMembers.BY_CLASS.keySet()) {
            String[] listed = SafeMembers.BY_CLASS
                    .get(name)
                    .replaceAll("!\\d?", "")
                    .strip()
                    .split(" +", -1);

            assertThat(membersOf(Class.forName(name))).as(name).contains(listed);
        }
    }

    private static Set<String> membersOf(Class<?> type) {
        Set<String> members = new HashSet<>();
        Stream.of(type.getFields()).map(Field::getName).forEach(members::add);
        Stream.<Executable[]>of(type.getDeclaredConstructors(), type.getDeclaredMethods(), type.getMethods())
                .flatMap(Stream::of)
                .forEach(code -> {
                    String name = Classes.Signature.of(code).name();
                    members.add(name);
                    members.add(Stream.of(code.getParameterTypes())
                            .map(parameter ->
                                    parameter.describeConstable().orElseThrow().displayName())
                            .collect(Collectors.joining(",", name + "(", ")")));
                });
        return members;
    }
}
