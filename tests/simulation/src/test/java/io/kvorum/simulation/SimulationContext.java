package io.kvorum.simulation;

import java.nio.file.Path;

/**
 * The state shared by all parts of one run.
 *
 * @param library the directory into which all stores unpack their native library
 */
record SimulationContext(
        EventQueue agenda,
        Network network,
        CallSignals bell,
        History history,
        Commits commits,
        LeaseGuarantees leases,
        Mutant mutant,
        Path scratch,
        Path library) {}
