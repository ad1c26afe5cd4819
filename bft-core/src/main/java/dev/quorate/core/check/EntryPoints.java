package dev.quorate.core.check;

import java.lang.reflect.Executable;
import java.util.Collection;

/**
 * The ways in which Quorate calls the code of a replicated object.
 *
 * @param interfaces the types through which it calls the object
 * @param valueTypes the classes of which it creates instances, such as those of arguments and stored values
 * @param valueCode the constructors and methods of those classes that it runs
 * @param exceptions the exceptions whose messages reach the client
 * @param helpers further objects that hold rules, handlers and functions for it
 */
public record EntryPoints(
        Collection<Class<?>> interfaces,
        Collection<Class<?>> valueTypes,
        Collection<Executable> valueCode,
        Collection<Class<?>> exceptions,
        Collection<Object> helpers) {}
