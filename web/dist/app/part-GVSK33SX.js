import{a as o}from"./part-NGKTTCFL.js";import"./part-S5UGQ7VS.js";import"./part-GRE3DAIP.js";import"./part-VG3HXX5V.js";export{o as testCalls};
