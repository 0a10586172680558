package io.kvorum.cli;

import io.kvorum.model.Version;
import picocli.CommandLine.IVersionProvider;

final class VersionLine implements IVersionProvider {
    @Override
    public String[] getVersion() {
        return new String[] {
            firstLine(System.getenv().getOrDefault("KVORUM_NAME", "kvorum"), Version.CURRENT),
            "java version " + Runtime.version().toString(),
            "Kvorum release " + Version.CURRENT.release()
        };
    }

    /** Returns the first line of the version output. It uses K3s's format, which scripts parse. */
    static String firstLine(String calledAs, Version version) {
        return "%s version %s (%s)".formatted(calledAs, version.kubernetes(), version.shortCommit());
    }
}
