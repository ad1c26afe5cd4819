package dev.quorate.benchmark.tpcc;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts between {@link Rows} and SQL, where the components of a nested record are columns of their own. */
final class Columns {
    private final ResultSet row;
    private int column;

    private Columns(ResultSet row) {
        this.row = row;
    }

    /** In the text format of COPY. No generated text needs escaping. */
    static String textOf(Object value) {
        return switch (value) {
            case Record _ ->
                Stream.of(value.getClass().getRecordComponents())
                        .map(component -> textOf(get(component, value)))
                        .collect(Collectors.joining("\t"));
            case Optional<?> optional -> optional.map(Columns::textOf).orElse("\\N");
            case List<?> texts -> texts.stream().map(Columns::textOf).collect(Collectors.joining());
            default -> value.toString();
        };
    }

    private static Object get(RecordComponent component, Object owner) {
        try {
            return component.getAccessor().invoke(owner);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Reads the current row, whose type must have no list. */
    static <R extends Record> R read(ResultSet row, Class<R> type) throws SQLException {
        try {
            return type.cast(new Columns(row).next(type));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private Object next(Type type) throws SQLException, ReflectiveOperationException {
        if (type instanceof ParameterizedType optional) {
            return Optional.ofNullable(next(optional.getActualTypeArguments()[0]));
        } else if (type instanceof Class<?> nested && nested.isRecord()) {
            List<Object> components = new ArrayList<>();
            for (RecordComponent component : nested.getRecordComponents()) {
                components.add(next(component.getGenericType()));
            }
            return nested.getDeclaredConstructors()[0].newInstance(components.toArray());
        } else if (type == Instant.class) {
            OffsetDateTime time = row.getObject(++column, OffsetDateTime.class);
            return time == null ? null : time.toInstant();
        }
        return row.getObject(++column);
    }
}
