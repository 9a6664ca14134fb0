import{a as o}from"./part-AK3YV4TQ.js";import"./part-HKRNNVJN.js";import"./part-EH5KDO3S.js";import"./part-AQ64BLSU.js";export{o as testCalls};
