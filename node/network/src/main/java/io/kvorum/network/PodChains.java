package io.kvorum.network;

/** Renders the scripts that replace or remove a base chain in the table of {@link PodForwarding}. Pure. */
public final class PodChains {
    private PodChains() {}

    /** @param hook the chain's type, hook and priority, such as {@code filter hook input priority filter} */
    public static String replace(String name, String hook, String... rules) {
        var script = new StringBuilder("""
                add chain ip %1$s %2$s { type %3$s; policy accept; }
                flush chain ip %1$s %2$s
                """.formatted(PodForwarding.TABLE, name, hook));
        for (String rule : rules) {
            script.append("add rule ip %s %s %s\n".formatted(PodForwarding.TABLE, name, rule));
        }
        return script.toString();
    }

    /** The script also succeeds if the chain does not exist. */
    public static String remove(String name) {
        return """
                add chain ip %1$s %2$s
                flush chain ip %1$s %2$s
                delete chain ip %1$s %2$s
                """.formatted(PodForwarding.TABLE, name);
    }
}
