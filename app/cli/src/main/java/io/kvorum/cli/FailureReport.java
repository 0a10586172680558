package io.kvorum.cli;

import io.kvorum.model.OperatorError;
import io.kvorum.pki.PkiException;
import io.kvorum.server.config.ConfigurationProblems;
import io.kvorum.snapshots.SnapshotOperationFailed;
import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.ParseResult;

/** Prints a failure as one line, with a stack trace only for unexpected exceptions. */
final class FailureReport implements IExecutionExceptionHandler {
    private static final int FAILED = 1;
    private static final int USED_WRONGLY = 2;

    @Override
    public int handleExecutionException(Exception failure, CommandLine command, ParseResult parsed) {
        PrintWriter err = command.getErr();
        String name = command.getCommandSpec().qualifiedName();
        switch (failure) {
            case ConfigurationProblems problems -> {
                problems.problems().forEach(problem -> err.println(name + ": " + problem));
                return USED_WRONGLY;
            }
            case OperatorError foreseen -> err.println(name + ": " + foreseen.getMessage());
            case SnapshotOperationFailed foreseen -> err.println(name + ": " + foreseen.getMessage());
            case PkiException foreseen -> err.println(name + ": " + foreseen.getMessage());
            default -> {
                err.println(name + ": " + failure);
                failure.printStackTrace(err);
            }
        }
        return FAILED;
    }
}
