package io.kvorum.e2e.damage;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Damage that Kvorum cannot detect, as listed in the known limitations. These cases run too; their failures are counted separately. */
enum Undetectable {
    DATABASE_BIT("FLIP \\S*/(state\\.db|meta\\.db|metadata\\.db): ", "values in SQLite and bbolt have no checksums"),
    IMAGE_LAYER("\\w+ \\S*/snapshots/\\d+/fs/", "containerd keeps no checksums of unpacked layers");

    final String reason;
    private final Pattern cases;

    /** @param cases matches the beginning of "DAMAGE FILE: PROBLEM" */
    Undetectable(String cases, String reason) {
        this.cases = Pattern.compile(cases);
        this.reason = reason;
    }

    static Optional<Undetectable> of(Case tested, String problem) {
        return Stream.of(values())
                .filter(each -> each.cases.matcher(tested + ": " + problem).lookingAt())
                .findFirst();
    }
}
