package io.kvorum.apimachinery.selector;

/** A selector that cannot be parsed. The message is upstream's, for a 400 response. */
public final class MalformedSelector extends RuntimeException {
    private final String problem;

    MalformedSelector(String problem) {
        super(problem);
        this.problem = problem;
    }

    public String problem() {
        return problem;
    }
}
