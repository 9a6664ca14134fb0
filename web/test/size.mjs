// The size of the tests. With FULL_SIZE=1, they also run their long variations: the second browser, all themes, large
// numbers and rare paths. Each file passes in both sizes.
import test from "node:test";

export const isFullSize = process.env.FULL_SIZE !== undefined;

export const size = (small, full) => (isFullSize ? full : small);

export const fullSizeTest = size(test.skip, test);
