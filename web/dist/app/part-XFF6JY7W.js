import{a as o}from"./part-GP2GPGVD.js";import"./part-GRE3DAIP.js";import"./part-VG3HXX5V.js";export{o as toggleMark};
