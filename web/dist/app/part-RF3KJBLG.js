import{a as o}from"./part-QTVZ2LTK.js";import"./part-HTWKGESK.js";import"./part-RHFVSD5I.js";import"./part-FFTD3HKB.js";export{o as testCalls};
