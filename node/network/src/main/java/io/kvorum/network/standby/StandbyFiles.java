package io.kvorum.network.standby;

import io.kvorum.files.PidFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The files below /run through which a node's process and its standby communicate. Stateless. */
record StandbyFiles(Path directory) {
    static StandbyFiles below(Path runDirectory) {
        return new StandbyFiles(runDirectory.resolve("standby"));
    }

    Path state() {
        return directory.resolve("state");
    }

    /** Exists from before the standby changes a rule until it has removed its rules. */
    Path pid() {
        return directory.resolve("pid");
    }

    /** Exists while the standby serves. */
    Path ready() {
        return directory.resolve("ready");
    }

    /** The standby locks this file, so that only one runs. */
    Path lock() {
        return directory.resolve("lock");
    }

    Path log() {
        return directory.resolve("log");
    }

    /** The rules that the watchdog loads after a crash, before it starts the standby. */
    Path crashRules() {
        return directory.resolve("crash.nft");
    }

    Optional<ProcessHandle> process() {
        return new PidFile(pid(), directory.toString()).process();
    }

    void markEnded() throws IOException {
        Files.deleteIfExists(ready());
        Files.deleteIfExists(pid());
    }
}
