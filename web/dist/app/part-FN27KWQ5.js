import{a as o}from"./part-HNKSPHN3.js";import"./part-BW23XBRQ.js";import"./part-VPB56H42.js";import"./part-IJ57ALPL.js";import"./part-YFTMT4YQ.js";export{o as Devices};
