package io.kvorum.restic;

import java.nio.file.Path;
import java.util.List;

/**
 * The bundled restic, for one repository. Immutable.
 *
 * @param programs the distribution's directory of bundled programs
 * @param scratch an existing private directory, which is restic's working directory and holds its cache
 */
public record Restic(Path programs, Path scratch, RepositoryFiles files, String password) {
    public ResticCommand command(String... arguments) {
        return new ResticCommand(this, List.of(arguments));
    }

    public Restic withFiles(RepositoryFiles others) {
        return new Restic(programs, scratch, others, password);
    }

    @Override
    public String toString() {
        return "restic in " + scratch;
    }
}
