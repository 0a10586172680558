package io.kvorum.snapshot.catalogue;

/** Another snapshot is being saved. Only one runs at a time, to limit the disk load. */
public final class SaveInProgress extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public SaveInProgress() {
        super("another snapshot is being saved; try again after it finishes");
    }
}
