"Conformance Tests should have at least two untainted nodes": discovery/two_untainted_nodes
