package dev.quorate.simulator.node;

import dev.quorate.core.storage.Finding;
import dev.quorate.core.storage.StoreCheck;
import dev.quorate.core.storage.StoreException;
import dev.quorate.simulator.Coverage;
import dev.quorate.simulator.disk.SimulatedDisk;
import dev.quorate.simulator.kernel.Randomness;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Damages a few bytes of a stopped replica's store. */
record DiskRot(SimulatedDisk disk, Randomness damage, Coverage coverage) {
    private static final int MAX_DAMAGED_BYTES = 8;

    /** Returns false if the disk is empty. */
    boolean strike() {
        List<String> files = disk.names().stream()
                .filter(name -> disk.read(name).length > 0 && !name.equals("spare"))
                .toList();
        if (files.isEmpty()) {
            return false;
        }
        String file = damage.pick(files);
        int length = disk.read(file).length;
        int first = damage.below(length);
        List<Integer> flips = new ArrayList<>();
        for (int at = first; at < Math.min(length, first + damage.between(1, MAX_DAMAGED_BYTES)); at++) {
            flips.add(damage.between(1, 255));
        }
        Optional<Finding> before = cut();
        flip(file, first, flips);
        if (cut().filter(now -> !before.equals(Optional.of(now))).isPresent()) {
            flip(file, first, flips); // It is as it was.
        } else {
            coverage.count("disk: damaged bytes in " + file.replaceAll("-.*", ""));
        }
        return true;
    }

    private void flip(String file, int first, List<Integer> flips) {
        for (int i = 0; i < flips.size(); i++) {
            disk.flip(file, first + i, flips.get(i));
        }
    }

    /**
     * What its store takes for the half-written end of its log. That the newest group is damaged, and the mark that it was
     * written is lost in the same loss of power, it does not notice, and says so: see its documentation.
     */
    private Optional<Finding> cut() {
        try {
            return StoreCheck.check(disk).findings().stream()
                    .filter(finding -> finding.category() == Finding.Category.CUT)
                    .findFirst();
        } catch (StoreException e) {
            throw new IllegalStateException("a disk that is not in use cannot be read", e);
        }
    }
}
