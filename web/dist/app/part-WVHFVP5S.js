import{e as o,f as r,g as m}from"./part-YM4KR2CW.js";import"./part-AMMNDGXC.js";export{r as setNotifications,o as showNotification,m as useNotifications};
