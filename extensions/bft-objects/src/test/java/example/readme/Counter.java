package dev.quorate.objects.readme;

/** The interface that the README shows. */
public interface Counter {
    long add(String name, long addend);
}
