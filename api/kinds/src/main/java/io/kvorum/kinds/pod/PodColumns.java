package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.table.Column;

/** Columns that the tables of several workloads share. */
public final class PodColumns {
    public static final Column CONTAINERS = Column.wide("Containers", "The names of the template's containers.");
    public static final Column IMAGES = Column.wide("Images", "The images of the template's containers.");
    public static final Column SELECTOR = Column.wide("Selector", "Which pods belong to it.");
    public static final Column DESIRED = Column.number("Desired", "How many pods there should be.");
    public static final Column CURRENT = Column.number("Current", "How many pods there are.");
    public static final Column READY = Column.number("Ready", "How many pods are ready.");
    public static final Column READY_OF_ALL = Column.text("Ready", "How many pods are ready, of how many.");
    public static final Column UP_TO_DATE = Column.number("Up-to-date", "How many pods have the current template.");
    public static final Column AVAILABLE = Column.number("Available", "How many pods have been ready for long enough.");

    private PodColumns() {}
}
