package io.kvorum.e2e;

import static io.kvorum.e2e.Machines.INSTALL;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The pages' commands on test machines: as they stand there, but for what readers replace, which are addresses, the token, and
 * the words that a test names. One thread.
 */
final class PageCommands {
    private final Machines machines;
    private final Pages pages;
    private String token = "K10...";

    PageCommands(Machines machines, Pages pages) {
        this.machines = machines;
        this.pages = pages;
    }

    Machines machines() {
        return machines;
    }

    /** The cluster's, once it is known. */
    String token() {
        return token;
    }

    void learnToken(String found) {
        token = found;
    }

    private Map<String, String> substitutions() {
        Map<String, String> table = new LinkedHashMap<>();
        table.put("http://ADDRESS/install.sh", machines.script());
        table.put("https://FIRST:", "https://" + machines.address("h1") + ":");
        table.put("https://SERVER:", "https://" + machines.address("h1") + ":");
        table.put("https://192.168.1.10:", "https://" + machines.address("h1") + ":");
        table.put("K10...", token);
        return table;
    }

    /** A command as it is to be typed. */
    String text(String command, String... replaced) {
        return pages.take(command, substitutions(), replaced);
    }

    /** The file that begins so. */
    String file(String beginning) {
        return pages.takeFile(beginning, substitutions());
    }

    /** Types a command, which must succeed. */
    String type(String host, String command, String... replaced) {
        return machines.patiently(host, text(command, replaced));
    }

    /** As above, of what says what it does on the error output. */
    String typeAndSeeAll(String host, String command, String... replaced) {
        return machines.tryRoot(host, INSTALL, "{ " + text(command, replaced) + "; } 2>&1")
                .expectSuccess();
    }
}
