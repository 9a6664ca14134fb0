import{e as o,f as r,g as m}from"./part-3H5DX4LF.js";import"./part-4SOLH3L3.js";export{r as setNotifications,o as showNotification,m as useNotifications};
