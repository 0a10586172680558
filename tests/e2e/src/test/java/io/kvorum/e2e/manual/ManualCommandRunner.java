package io.kvorum.e2e.manual;

import static io.kvorum.e2e.fixture.SystemdHosts.INSTALL;

import io.kvorum.e2e.fixture.SystemdHosts;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Runs the manual's commands on lab hosts, with addresses, the token and other placeholders replaced. Prints each command with its
 * output, which is the source of the expected output in the manual. Not thread-safe.
 */
final class ManualCommandRunner {
    private static final int PRINTED_LINES = 20;

    private final SystemdHosts machines;
    private final DocumentedCommands pages;
    private String token = "K10...";

    ManualCommandRunner(SystemdHosts machines, DocumentedCommands pages) {
        this.machines = machines;
        this.pages = pages;
    }

    SystemdHosts machines() {
        return machines;
    }

    /** The server token, or its placeholder before {@link #useToken}. */
    String token() {
        return token;
    }

    void useToken(String found) {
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

    /** Returns a documented command with its placeholders replaced, and marks it as used. */
    String text(String command, String... replaced) {
        return pages.take(command, substitutions(), replaced);
    }

    /** Returns the documented file that starts with the prefix, and marks it as used. */
    String file(String prefix) {
        return pages.takeFile(prefix, substitutions());
    }

    /** Runs a documented command, which must succeed, and returns its standard output. */
    String run(String host, String command, String... replaced) {
        return printed(host, command, machines.patiently(host, text(command, replaced)));
    }

    /** Like {@link #run}, but also returns standard error and does not retry. */
    String runWithStderr(String host, String command, String... replaced) {
        String script = "{ " + text(command, replaced) + "; } 2>&1";
        return printed(host, command, machines.tryRoot(host, INSTALL, script).expectSuccess());
    }

    private static String printed(String host, String command, String output) {
        System.out.println(host + "$ " + command);
        output.lines().limit(PRINTED_LINES).forEach(System.out::println);
        return output;
    }
}
