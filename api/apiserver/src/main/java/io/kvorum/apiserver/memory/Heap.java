package io.kvorum.apiserver.memory;

/** The heap of this process. Thread-safe. */
public interface Heap {
    Heap OF_PROCESS = new Heap() {
        @Override
        public long limitBytes() {
            return Runtime.getRuntime().maxMemory();
        }

        @Override
        public long usedBytes() {
            return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        }

        @Override
        public void collect() {
            System.gc();
        }
    };

    long limitBytes();

    /** Includes garbage. */
    long usedBytes();

    void collect();
}
