import{a as o}from"./part-ZULC4MVJ.js";import"./part-RHFVSD5I.js";import"./part-FFTD3HKB.js";export{o as toggleMark};
