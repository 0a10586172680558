package io.kvorum.kubelet.volume;

import io.kvorum.kubelet.linux.PinnedFile;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Resolves a subPath one component at a time from open directories, because containers may modify the volume concurrently. Symbolic
 * links are followed only within the volume. The result stays open until this is closed. Not thread-safe.
 */
final class SubPath implements AutoCloseable {
    private static final int MAX_LINKS = 40;
    private static final int PERMISSION_BITS = 07777;

    private final String text;
    /** The directories traversed, starting with the volume. */
    private final Deque<PinnedFile> way = new ArrayDeque<>();

    private final Deque<Path> names = new ArrayDeque<>();
    private int links;

    private SubPath(Path volume, String text) throws IOException {
        this.text = text;
        way.addLast(PinnedFile.of(volume));
    }

    /** Creates missing directories with the volume's mode. */
    static SubPath find(Path volume, String text) throws IOException {
        Path wanted = Path.of(text);
        SubPath found = new SubPath(volume, text);
        try {
            for (Path name : wanted) {
                if (name.toString().equals("..")) {
                    throw found.leadsOut();
                }
            }
            found.goTo(wanted);
            return found;
        } catch (IOException | RuntimeException failure) {
            found.close();
            throw failure;
        }
    }

    PinnedFile file() {
        return way.getLast();
    }

    private void goTo(Path wanted) throws IOException {
        enqueue(wanted);
        while (!names.isEmpty()) {
            String name = names.peekFirst().toString();
            Path next = names.removeFirst();
            if (name.equals("..")) {
                way.removeLast().close();
                if (way.isEmpty()) {
                    throw leadsOut();
                }
            } else if (!name.isEmpty() && !name.equals(".")) {
                step(next);
            }
        }
    }

    private void enqueue(Path path) throws IOException {
        if (path.isAbsolute()) {
            throw leadsOut();
        }
        for (int i = path.getNameCount() - 1; i >= 0; i--) {
            names.addFirst(path.getName(i));
        }
    }

    private void step(Path name) throws IOException {
        PinnedFile here = way.getLast();
        PinnedFile next = childOf(here, name);
        if (!next.isLink()) {
            way.addLast(next);
            return;
        }
        next.close();
        if (++links > MAX_LINKS) {
            throw new IOException("subPath " + text + " has too many levels of symbolic links");
        }
        enqueue(Files.readSymbolicLink(here.path().resolve(name)));
    }

    private PinnedFile childOf(PinnedFile here, Path name) throws IOException {
        try {
            return here.child(name);
        } catch (NoSuchFileException missing) {
            try {
                Files.createDirectory(here.path().resolve(name));
            } catch (FileAlreadyExistsException faster) {
                return here.child(name);
            }
            PinnedFile made = here.child(name);
            if (made.isDirectory()) {
                Files.setAttribute(made.path(), "unix:mode", way.getFirst().mode() & PERMISSION_BITS);
            }
            return made;
        }
    }

    private IOException leadsOut() {
        return new IOException("subPath " + text + " points outside its volume");
    }

    @Override
    public void close() {
        way.forEach(PinnedFile::close);
        way.clear();
    }
}
