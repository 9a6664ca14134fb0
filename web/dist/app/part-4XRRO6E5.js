import{a as o}from"./part-3DNP3YZL.js";import"./part-6YIWYBP7.js";export{o as toggleMark};
