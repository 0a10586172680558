package io.kvorum.e2e.damage;

import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The part of the matrix to run.
 *
 * @param sample the maximum number of cases per set-up
 * @param isSingle damages one file per start, so that no repair can hide the effect of another damage
 */
record Selection(Pattern setups, Pattern files, Pattern damages, long seed, int sample, boolean isSingle) {
    static Selection fromSystemProperties() {
        return new Selection(
                pattern("damage.setup"),
                pattern("damage.file"),
                pattern("damage.kind"),
                Long.getLong("test.seed", 1),
                Integer.getInteger("damage.sample", Integer.MAX_VALUE),
                Boolean.getBoolean("damage.single"));
    }

    private static Pattern pattern(String property) {
        return Pattern.compile(System.getProperty(property, ""), Pattern.CASE_INSENSITIVE);
    }

    /** Omits containerd's databases, in which an undetectable bit flip would cost minutes of waiting for the pod. */
    static Selection sample(long seed, int cases) {
        Pattern all = Pattern.compile("");
        return new Selection(all, Pattern.compile("^(?!.*/containerd/.*\\.db$)"), all, seed, cases, false);
    }

    boolean includes(Setup setup) {
        return setups.matcher(setup.name()).find();
    }

    List<Case> select(List<Case> cases) {
        return cases.stream()
                .filter(each -> files.matcher(each.file()).find())
                .filter(each -> damages.matcher(each.damage().name()).find())
                .sorted(Comparator.comparingLong(each -> each.random(seed)))
                .limit(sample)
                .toList();
    }
}
