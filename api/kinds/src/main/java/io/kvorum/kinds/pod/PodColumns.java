package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.table.Column;

/** Columns that the tables of several workloads share. */
public final class PodColumns {
    public static final Column CONTAINERS = Column.wide("Containers", "The names of the template's containers.");
    public static final Column IMAGES = Column.wide("Images", "The images of the template's containers.");
    public static final Column SELECTOR = Column.wide("Selector", "The label selector for the pods.");
    public static final Column DESIRED = Column.number("Desired", "Desired number of pods.");
    public static final Column CURRENT = Column.number("Current", "Current number of pods.");
    public static final Column READY = Column.number("Ready", "Number of ready pods.");
    public static final Column READY_OF_ALL = Column.text("Ready", "Number of ready pods out of the desired number.");
    public static final Column UP_TO_DATE =
            Column.number("Up-to-date", "Number of pods that have the current template.");
    public static final Column AVAILABLE =
            Column.number("Available", "Number of pods that have been ready for minReadySeconds.");

    private PodColumns() {}
}
