package io.kvorum.simulation;

import java.nio.file.Path;

/**
 * The state shared by all parts of one run.
 *
 * @param library the directory into which all stores unpack their native library
 */
record World(
        Agenda agenda,
        Network network,
        Doorbell bell,
        History history,
        Commits commits,
        LeaseLedger leases,
        Mutant mutant,
        Path scratch,
        Path library) {}
