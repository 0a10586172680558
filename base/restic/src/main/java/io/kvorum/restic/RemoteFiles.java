package io.kvorum.restic;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.OptionalLong;

/** The files that a server's {@link FileEndpoint} serves. Thread-safe. */
public record RemoteFiles(ServerCall server) implements RepositoryFiles {
    @Override
    public OptionalLong size(String name) throws IOException {
        long size = call("size", name).get(Long.class);
        return size < 0 ? OptionalLong.empty() : OptionalLong.of(size);
    }

    @Override
    public void read(String name, Span span, Sink sink) throws IOException {
        call("read", name)
                .with("offset", span.offset())
                .with("length", span.length())
                .download(sink);
    }

    @Override
    public void write(String name, long length, InputStream content) throws IOException {
        call("write", name).upload(length, content);
    }

    @Override
    public void delete(String name) throws IOException {
        call("delete", name).upload(0, InputStream.nullInputStream());
    }

    @Override
    public List<Entry> list(String directory) throws IOException {
        return List.of(call("list", directory).get(Entry[].class));
    }

    @Override
    public List<String> directories(String directory) throws IOException {
        return List.of(call("directories", directory).get(String[].class));
    }

    private ServerCall call(String operation, String name) {
        return server.with("operation", operation).with("name", name);
    }
}
