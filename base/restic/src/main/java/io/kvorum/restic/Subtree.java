package io.kvorum.restic;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.OptionalLong;

/** The files below a prefix. Subclasses override single operations. Thread-safe. */
public class Subtree implements RepositoryFiles {
    private final RepositoryFiles files;
    private final String prefix;

    /** @param directory empty for the whole tree */
    public Subtree(RepositoryFiles files, String directory) {
        this.files = files;
        this.prefix = directory.isEmpty() ? "" : directory + "/";
    }

    @Override
    public OptionalLong size(String name) throws IOException {
        return files.size(prefix + name);
    }

    @Override
    public void read(String name, Span span, Sink sink) throws IOException {
        files.read(prefix + name, span, sink);
    }

    @Override
    public void write(String name, long length, InputStream content) throws IOException {
        files.write(prefix + name, length, content);
    }

    @Override
    public void delete(String name) throws IOException {
        files.delete(prefix + name);
    }

    @Override
    public List<Entry> list(String directory) throws IOException {
        return files.list(prefix + directory);
    }

    @Override
    public List<String> directories(String directory) throws IOException {
        return files.directories(prefix + directory);
    }
}
