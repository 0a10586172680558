package io.kvorum.apimachinery.codec;

import org.jspecify.annotations.Nullable;

/** A path in a document, linked from the leaf to the root so that it is formatted only when needed. */
record DocumentPath(@Nullable DocumentPath parent, String name, boolean isIndex) {
    static final DocumentPath ROOT = new DocumentPath(null, "", false);

    /** The maximum length of a name in a path, because paths are repeated in messages. Every valid key is shorter. */
    private static final int MAX_NAME_CHARS = 320;

    DocumentPath field(String field) {
        return new DocumentPath(
                this, field.length() > MAX_NAME_CHARS ? field.substring(0, MAX_NAME_CHARS) + "..." : field, false);
    }

    DocumentPath index(int index) {
        return new DocumentPath(this, "[" + index + "]", true);
    }

    /** Returns the path with list indexes, such as {@code spec.containers[0].image}. */
    String indexed() {
        return text(true);
    }

    /** Returns the path without list indexes, as in Go's JSON errors: {@code spec.containers.image}. */
    String plain() {
        return text(false);
    }

    private String text(boolean withIndices) {
        if (parent == null) {
            return name;
        }
        String above = parent.text(withIndices);
        if (isIndex) {
            return withIndices ? above + name : above;
        }
        return above.isEmpty() ? name : above + "." + name;
    }
}
